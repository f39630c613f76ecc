"""Read a council's state as the types of `folkmoot.views.schemas`. Nothing here changes it."""
