# The archives, packages and scripts of a release; .github/workflows/release.yml runs it. To try it:
#   ADDRESS=http://localhost goreleaser release --snapshot --clean
version: 2
project_name: nines
before:
  hooks:
    - rm -rf dist-files
    - mkdir -p dist-files
    - sh -c "go run ./cmd/nines completion bash >dist-files/nines.bash"
    - sh -c "go run ./cmd/nines completion zsh >dist-files/_nines"
    - sh -c "go run ./cmd/nines completion fish >dist-files/nines.fish"
    - sh -c "go run ./cmd/nines manual >dist-files/nines.1"
    - sh -c "sed 's,^releases=.*,releases=${NINES_RELEASES:-{{ .Env.ADDRESS }}/releases},' .github/install.sh >dist-files/install.sh"
    - cp -r cmd/internal/editor/lsp/editors/vscode dist-files/vscode
    - sh -c "cd dist-files/vscode && npm version --no-git-tag-version --allow-same-version {{ .Major }}.{{ .Minor }}.{{ .Patch }} && npm install && npm run vsix"
builds:
  - main: ./cmd/nines
    env: [CGO_ENABLED=0]
    flags: [-trimpath]
    ldflags: [-s -w]
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
archives:
  - name_template: "nines_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    files:
      - LICENSE
      - README.md
      - { src: "dist-files/nines.1", dst: ".", strip_parent: true }
      - { src: "dist-files/{nines.bash,nines.fish,_nines}", dst: completions, strip_parent: true }
checksum:
  name_template: checksums.txt
release:
  prerelease: auto
  replace_existing_artifacts: true # so that a release that failed half way can run again
  extra_files:
    - glob: dist-files/install.sh
    - glob: dist-files/vscode/nines.vsix
nfpms:
  - formats: [deb, rpm, apk]
    maintainer: The nines authors <{{ .Env.ADDRESS }}>
    description: Availability of distributed systems, from a description of their parts
    homepage: "{{ .Env.ADDRESS }}"
    license: Apache-2.0
    recommends: [git]
    contents:
      - { src: dist-files/nines.bash, dst: /usr/share/bash-completion/completions/nines }
      - { src: dist-files/_nines, dst: /usr/share/zsh/vendor-completions/_nines }
      - { src: dist-files/nines.fish, dst: /usr/share/fish/vendor_completions.d/nines.fish }
      - { src: dist-files/nines.1, dst: /usr/share/man/man1/nines.1 }
changelog:
  disable: true
