"""The pages of a server that hosts councils, such as the start page, on which a group starts one."""
