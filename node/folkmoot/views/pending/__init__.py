"""The pending items of a council: the votes, questions and tasks that members are asked about.

Most modules here, and the `pending.py` of each feature, list the items of one topic, such as proposals. They export a
`FEATURE`, through which `registry.py` collects them.
"""
