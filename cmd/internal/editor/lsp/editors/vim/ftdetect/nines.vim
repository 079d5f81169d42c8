autocmd BufRead,BufNewFile *.nines setfiletype nines
