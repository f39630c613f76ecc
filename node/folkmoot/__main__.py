"""`python -m folkmoot` is the command `moot`. Installed systemd units name this module, so it must not move."""

from folkmoot.command_line import main

if __name__ == "__main__":
    main()
