# A node in a container: podman build --format docker -t folkmoot .
# and then: podman run -d --replace --name folkmoot --network host --tz local --restart always -v folkmoot:/home/folkmoot/keep folkmoot
# To host councils there, add --user root: each gets a user of its own, and the node gives up its rights.
# Commands: podman exec -it folkmoot moot ...
FROM docker.io/library/python:3.11-slim AS build
WORKDIR /src
# The same libraries as in the Debian package, each checked against its hash.
COPY scripts/package/libraries.txt ./
RUN python -m venv /opt/folkmoot && /opt/folkmoot/bin/pip install --no-cache-dir --no-deps --require-hashes -r libraries.txt
COPY pyproject.toml CHANGELOG.md HACKING.md README.md SECURITY.md LICENSE ./
COPY node ./node
COPY protocol ./protocol
COPY scripts/build_hook.py ./scripts/
COPY docs ./docs
# For `moot --version`: --build-arg MOOT_COMMIT=$(git rev-parse HEAD)
ARG MOOT_COMMIT
RUN /opt/folkmoot/bin/pip install --no-cache-dir --no-deps . && /opt/folkmoot/bin/python -P -m folkmoot.web.rendering

FROM docker.io/library/python:3.11-slim
RUN useradd --create-home --uid 4747 folkmoot && install -d -m 700 -o folkmoot -g folkmoot /home/folkmoot/keep
COPY --from=build /opt/folkmoot /opt/folkmoot
ENV PATH=/opt/folkmoot/bin:$PATH MOOT_HOME=/home/folkmoot/keep PYTHONDONTWRITEBYTECODE=1
USER folkmoot
VOLUME /home/folkmoot/keep
EXPOSE 4747
HEALTHCHECK --interval=60s --timeout=10s --start-period=60s CMD ["moot", "node", "health"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["moot"]
CMD ["node", "run"]
