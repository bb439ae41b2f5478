FROM session-manager-standin:debian
COPY . /
ENV GOPATH=/go GOTOOLCHAIN=local GOPROXY=off PATH=/usr/local/go/bin:/go/bin:$PATH
# Use volumes, so that unpacking and compiling modules bypasses Docker's layered file system.
VOLUME /go /root/.cache /tmp
