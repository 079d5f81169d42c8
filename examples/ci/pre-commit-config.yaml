# Save this as .pre-commit-config.yaml. Before each commit, it formats the models and checks their requirements.
repos:
  - repo: local
    hooks:
      - id: nines-fmt
        name: format nines models
        entry: nines fmt -w
        language: system
        files: \.nines$
      - id: nines-check
        name: check the requirements of nines models
        # pre-commit does not report deleted files, so the hook always starts. An alias of git has a shell on Windows too.
        always_run: true
        require_serial: true
        entry: |-
          git -c 'alias.nines-check=!edited=; for word; do
            shift
            case $word in *.nines) edited=1 ;; *) set -- "$@" "$word" ;; esac
          done
          [ "$edited" ] || ! git diff --cached --quiet --no-renames --diff-filter=D -- "*.nines" || exit 0
          git grep -q "" -- "*.nines" || exit 0
          nines check .' nines-check
        language: system
        files: \.nines$
