# A model of the protocol in docs/internals/groups.md, which needs no program.
add_script_suite(cluster.protocol_model default run.py ARGUMENTS --seeds 100 NEEDS)
add_script_suite(cluster.protocol_model_full long run.py ARGUMENTS --seeds 20000 --search 10000 NEEDS TIMEOUT 1800)
add_script_suite(cluster.protocol_model_regions long run.py ARGUMENTS --regions 3 --seeds 3000 --search 10000 NEEDS TIMEOUT 1800)
