"""This node as a teller: it signs epochs and counts ballots, unless its clock cannot be trusted.

An epoch is a numbered state of a council. Every council names the nodes that are its tellers.
"""
