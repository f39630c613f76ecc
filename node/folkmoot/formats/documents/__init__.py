"""Documents about decisions: printable minutes, certificate files, and round-by-round explanations of results.

In this package, tellers are the computers that count a council's votes, the record is the result that they sign, and a
committee's remit is what it may decide without the council.
"""
