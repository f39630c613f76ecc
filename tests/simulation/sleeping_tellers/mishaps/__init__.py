"""Play what members do twice, with and without mishaps of the tellers, and compare the outcomes.

The calm run is the model, so no counting rule is written twice. Times are in ms.
"""
