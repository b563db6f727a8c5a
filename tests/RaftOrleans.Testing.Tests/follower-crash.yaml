name: follower-crash
title: A follower misses a write and catches up
lesson: Two of three nodes are a majority.
model: { crash: covered }
steps:
  - when: { leader: agreed }
  - crash: follower
    as: F
  - set: { key: x, value: 1 }
  - restart: F
expect:
  - value: { key: x, is: 1, of: all }
  - safety: holds
