"""Ask whether a certificate should be renewed early. Installed systemd units name this module, so it must not move."""

from folkmoot.runtime.gateway.renewal_info import main

if __name__ == "__main__":
    main()
