"""Run the node's own `Teller`, `Clock`, `SteadyPeers` and `Store` on simulated computers. Times are in ms."""
