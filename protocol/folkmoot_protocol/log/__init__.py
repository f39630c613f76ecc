"""Signed operations, their causal order, and how two logs become the same.

An operation builds on earlier ones, whose ids it names: its *deps*. Its *depth* is 1 more than the greatest depth among
them. An *epoch* is an operation with a numbered state of the council. An *envelope* has an operation with its contents.
"""
