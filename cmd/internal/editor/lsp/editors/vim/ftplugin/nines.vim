" Names of model files may have a minus sign between two letters.
setlocal iskeyword+=- commentstring=#\ %s comments=:# expandtab shiftwidth=2
