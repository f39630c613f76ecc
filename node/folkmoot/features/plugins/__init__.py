"""The pages, API routes and pending items of installed plug-ins (`folkmoot.plugins`), each below its own domain."""
