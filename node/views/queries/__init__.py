"""Read a council's state as the types of `node.views.schemas`. Nothing here changes it."""
