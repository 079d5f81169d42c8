" The words of the language, as its tables have them.
if exists('b:current_syntax')
  finish
endif
syn keyword ninesStatement bft cache common component crew currency deploys detector domain let maintenance mission model network param pool quorum require scenario service set shock standby store system up use vote
syn keyword ninesClause FIT after all among announced answers any anyway as asynchronous at availability backup bad before byzantine calls canary capacity cause ceil check cold connected costs counting covers cv data deadline delay demand detect downtime drops during each eject elect else empirical erlang errors every except exponential fails fall fenced fixed floor for fragments from gamma hangs health heartbeat high hit hits hot hours hyperexponential in instances lag like link lognormal loses loss low max mean median min mix needs never nines no nodes normal not of oncall optional outages over p99 parallel partial partition priority reaches read recovers renews repair repairs replicas rest restart restore resync retry returns rise rollback rolling rps running runs scale sd series serves shape sigma silent size start stop succeeds survives switch synchronous takes timeout timing to tolerates travel triangular unavailability uniform uses via warm weibull while with within write x
syn match ninesNumber /\<\%(\d\+\%(\.\d\+\)\?\%([eE][+-]\?\d\+\)\?\%(rps\|FIT\|ns\|us\|ms\|mo\|d\|w\|h\|y\|%\|m\|s\)\?\)\+/
syn region ninesString start=/"/ skip=/\\./ end=/"/ oneline
syn match ninesComment /#.*/ contains=@Spell
hi def link ninesStatement Statement
hi def link ninesClause Type
hi def link ninesNumber Number
hi def link ninesString String
hi def link ninesComment Comment
let b:current_syntax = 'nines'
