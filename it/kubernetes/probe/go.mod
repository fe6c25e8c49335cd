module heddle.io/probe

go 1.26
