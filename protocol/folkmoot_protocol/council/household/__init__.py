"""The everyday activities of a council, such as shifts, group orders, meetings and shopping lists."""
