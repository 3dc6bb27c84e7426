name: Build tools
description: Puts the JDK and the Maven that the build requires on the PATH.
inputs:
  cache:
    description: With the value maven, downloads are kept for the next run.
    default: ""
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
        cache: ${{ inputs.cache }}
    # The runner's own Maven may be older, but it can fetch this one.
    - shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
      run: |
        mvn -B -q dependency:copy -Dartifact="org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
        tar -xzf "apache-maven-$VERSION-bin.tar.gz"
        echo "$PWD/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"
