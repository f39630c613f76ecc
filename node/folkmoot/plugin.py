"""Write a plug-in: a package that adds kinds of operations, pages, API routes and pending items to a node.

These names are all that a plug-in may rely on. docs/guides/plugins.md explains them.
"""

from folkmoot.plugins.interface import Council, Entry, Member, NotFound, Pending, Plugin, Visit

__all__ = ["Council", "Entry", "Member", "NotFound", "Pending", "Plugin", "Visit"]
