"""The web pages for members: one module for each page, or for a few that belong together.

Each module lists its request handlers in `ROUTES`, which `folkmoot.web.app` collects.
"""
