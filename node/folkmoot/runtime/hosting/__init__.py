"""Host councils on this server, for groups without a computer of their own.

The code calls the place of such a council a *room*. Each is an ordinary node with a data folder, a process and a Unix
user of its own. Its process runs only while it is needed. Its *label* is the part of its host name before the server's
domain.
"""
