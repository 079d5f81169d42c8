# Checks merge requests. Requirements appear as tests, and missed requirements and warnings as Code Quality findings.
# The job fails only if the merge request causes a requirement to be missed, or to be missed by more than before.
nines:
  image: golang:1.26
  variables:
    GIT_SUBMODULE_STRATEGY: recursive # the nines repository is a submodule in .nines
    GIT_DEPTH: 0
    MODEL: shop.nines
  cache: # nines is built again only when the submodule changes
    key: nines
    paths: [.nines-bin]
    when: always
  before_script:
    - export BIN="$PWD/.nines-bin/$(git -C .nines rev-parse HEAD)"
    - test -x "$BIN/nines" || { rm -rf .nines-bin; .nines/.github/install.sh; }
    - export PATH="$BIN:$PATH"
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH # GitLab shows findings only if the target branch has a report too
  script:
    - nines check $MODEL --scenario all --exit-zero -o junit:nines.xml -o gitlab:nines.json
    - if [ -z "$CI_MERGE_REQUEST_DIFF_BASE_SHA" ]; then exit 0; fi
    - git cat-file -e ${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA} || git fetch origin ${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
    # Code 2 means that the old version has errors. The new one must then meet all its requirements.
    - nines diff --against ${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA} $MODEL --fail-if 'requirement fails' --fail-if 'requirement worsens' || { code=$?; [ $code = 2 ] || exit $code; nines check $MODEL; }
  artifacts:
    when: always
    reports:
      junit: nines.xml
      codequality: nines.json
