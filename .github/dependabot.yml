version: 2
updates:
  # clients/js has no dependencies.
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      # A major release may need a newer Node, so it gets its own pull request.
      production: { dependency-type: production, update-types: [minor, patch] }
      development: { dependency-type: development, update-types: [minor, patch] }
    ignore:
      # These versions must match, and a new minor release cannot open the stored database.
      - dependency-name: '@electric-sql/*'
      # The types follow the oldest supported Node.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']

  - package-ecosystem: pip
    directory: /clients/python
    schedule: { interval: monthly }
    # The client's lower bounds must stay low enough for the packages of Linux distributions.
    versioning-strategy: increase-if-necessary
    groups:
      python: { patterns: ['*'] }

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      actions: { patterns: ['*'] }

  - package-ecosystem: docker
    directories: [/deploy/docker, /deploy/docker/postgres, /deploy/kubernetes/base, /deploy/kubernetes/components/*]
    multi-ecosystem-group: images
    patterns: ['*']
    ignore:
      # Built from this repository.
      - dependency-name: telltale*
      # A major release can change stored data or need another native binding.
      - dependency-name: '*'
        update-types: ['version-update:semver-major']

  - package-ecosystem: docker-compose
    directory: /
    multi-ecosystem-group: images
    patterns: ['*']
    ignore:
      - dependency-name: telltale*
      - dependency-name: '*'
        update-types: ['version-update:semver-major']

# Compose and Kubernetes run the same versions, so they change in one pull request.
multi-ecosystem-groups:
  images:
    schedule: { interval: monthly }
