"""The changes of a council from one epoch to the next. An epoch is a numbered state of the council, signed by its
tellers.
"""
