"""Play random stories in which tellers fail, lie and are replaced, and require progress once the faults
have stopped.
"""
