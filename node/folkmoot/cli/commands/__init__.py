"""One module for each command of `moot`, imported when it is used. Each has the click command as `command`."""
