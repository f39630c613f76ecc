"""Run the node's own `Teller`, `Clock`, `LastMinute` and `Store` on simulated computers. Times are in ms."""
