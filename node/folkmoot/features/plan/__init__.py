"""Plan together: members say what they need and what they can provide, see the gap, and revise.

A plan is *passed down* from tier to tier, and totals are *sent* up. All amounts are whole hundredths. *Figures* are a
pair for each item: what is needed, and what can be provided.
"""
