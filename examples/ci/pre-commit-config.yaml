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
        entry: nines check .
        pass_filenames: false # an edit also affects the models that use the file
        language: system
        files: \.nines$
