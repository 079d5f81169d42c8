- id: nines-fmt
  name: format nines models
  entry: nines fmt -w
  language: golang
  files: \.nines$
- id: nines-check
  name: check the requirements of nines models
  entry: nines check
  language: golang
  files: \.nines$
