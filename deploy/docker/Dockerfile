# Telltale: the services, the command line and the simulated fleet in one image. Build it from the root of the repository:
#
#   docker build -f deploy/docker/Dockerfile -t telltale:0.8.0 .

# The upstream binding of uWebSockets.js needs glibc 2.38, which Debian has from 13 on.
FROM node:26-trixie-slim AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
RUN --mount=type=cache,target=/root/.npm npm ci --ignore-scripts
# .dockerignore selects the files.
COPY . .
RUN npm run build
# The URL of an upstream release archive of uWebSockets.js, to use instead of node:http: see docs/security.md.
ARG UWS_ARCHIVE=
RUN if [ -n "$UWS_ARCHIVE" ]; then \
  npm install --no-save --ignore-scripts --allow-remote=all "uWebSockets.js@$UWS_ARCHIVE" && node -e "require('uWebSockets.js')"; fi
# Copied files keep the modes of the clone, and no service runs as their owner.
RUN node scripts/image/build-tree.mjs /app && chmod -R a+rX /app

FROM node:26-trixie-slim
# Remove the package managers: the container's file system is read-only. The gateway's volume takes its owner from its mount point.
RUN apt-get update \
  && apt-get install -y --no-install-recommends tini \
  && rm -rf /var/lib/apt/lists/* /usr/local/lib/node_modules /opt/yarn-* \
  && find /usr/local/bin -xtype l -delete \
  && install -d -o 10008 -g 10008 -m 700 /var/lib/telltale-gateway
COPY --from=build /app /app
WORKDIR /app
ENV NODE_ENV=production
# A numeric uid, so that an orchestrator can verify that it is not root. docker-compose.yml sets one per service.
USER 10000:10000
ENTRYPOINT ["/usr/bin/tini", "--"]
