"""The cryptography of secret ballots: everyone sees who voted, no one learns how, and anyone can verify the count.

Read the modules in this order, with the papers that they name: `elliptic_curve_group` (points and scalars), `shuffle`
(reorder votes, with a proof), `threshold_encryption` (tellers' keys, sealed votes, opening them together),
`vote_encoding` (choices as bytes), `opening_turns` (which teller opens next). docs/protocol.md specifies the bytes.
"""
