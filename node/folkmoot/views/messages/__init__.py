"""Build the sentences that pages and commands show about ballots, proposals and members, in the reader's language.

Actions are keys: a page turns each into a button, and the terminal into a command. Every sentence is one whole text,
so that translations can put its parts in their own order.
"""
