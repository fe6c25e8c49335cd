package node

// Docker and ufw set the policy of iptables' chain FORWARD to DROP, and no other table can accept what that chain drops.

import (
	"fmt"
	"os/exec"
	"strings"

	"heddle.io/cni/internal/podport"
)

// iptables has the program for each family. Rules that nft writes into its chains could be unreadable for the node's iptables.
var iptables = map[string]string{"ip": "iptables-nft", "ip6": "ip6tables-nft"}

// forwardRules are written as iptables lists them.
var forwardRules = []string{
	"FORWARD -i " + podport.NodeInterface + " -m comment --comment heddle -j ACCEPT",
	"FORWARD -o " + podport.NodeInterface + " -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -m comment --comment heddle -j ACCEPT",
}

// allowForwarding handles a chain that drops forwarded packets by default, and returns a message about it. It appends its
// rules, so those of the administrator take precedence.
func allowForwarding(family, table, chain string) string {
	finding := fmt.Sprintf("the chain %s of table %s %s drops forwarded packets by default; ", chain, family, table)
	if program := iptables[family]; program != "" && table == "filter" && chain == "FORWARD" {
		present, err := runIptables(program, "-S FORWARD")
		for _, rule := range forwardRules {
			if err == nil && !strings.Contains(present, rule) {
				_, err = runIptables(program, "-A "+rule)
			}
		}
		if err == nil {
			return finding + "two rules at its end accept those of pods"
		}
		finding += err.Error() + "; "
	}
	return finding + "it must accept those from and to heddle0 (see kubernetes-nodes.md in Heddle's manual)"
}

func removeForwardRules() (result error) {
	for _, program := range iptables {
		present, _ := runIptables(program, "-S FORWARD") // If that fails, no rule was added either.
		for _, rule := range forwardRules {
			if strings.Contains(present, rule) {
				_, err := runIptables(program, "-D "+rule)
				result = first(result, err)
			}
		}
	}
	return result
}

func runIptables(program, arguments string) (string, error) {
	output, err := exec.Command(program, strings.Fields(arguments)...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %.500s", program, arguments, err, strings.TrimSpace(string(output)))
	}
	return string(output), nil
}
