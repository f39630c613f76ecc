"""The common fund: what was bought for everyone, reserves, and sharing out a surplus."""
