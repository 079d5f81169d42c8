- id: nines-fmt
  name: format nines models
  entry: nines fmt -w
  language: golang
  files: \.nines$
- id: nines-check
  name: check the requirements of nines models
  entry: nines check .
  pass_filenames: false # an edit also affects the models that use the file
  language: golang
  files: \.nines$
