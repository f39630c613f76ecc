"""How tellers (the nodes that count a council's votes) reach agreement, for example on which votes arrived on time.

This package also has the steps from the votes of a ballot to its result.
"""
