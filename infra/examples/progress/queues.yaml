queues:
  - {name: default, order: shortestFirst}
