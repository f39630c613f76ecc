"""One module for each voting rule. They compute with integers and fractions only.

The functions that count have two common arguments. ``decider`` decides the ties that a rule leaves open. ``all_ties``
requests every other result to which these ties could have led (`Ties.outcomes`).
"""
