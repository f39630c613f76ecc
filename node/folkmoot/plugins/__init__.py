"""Plug-ins: separately installed packages that add kinds of operations, pages, API routes and pending items.

`interface.py` has everything that a plug-in may use, and `folkmoot.plugin` exports it.
`node/folkmoot/features/plugins/` connects the loaded plug-ins to the hooks, so a plug-in never registers a hook or a
route itself.
"""
