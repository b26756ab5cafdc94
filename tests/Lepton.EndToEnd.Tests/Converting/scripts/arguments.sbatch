#!/bin/bash
# Arguments: -s|very large|-v|it's $HOME|*
#SBATCH --mem=512M
while getopts s:v flag; do
  case $flag in
    s) size=$OPTARG ;;
    v) verbose=yes ;;
    *) echo "Call it as: sbatch arguments.sbatch -s SIZE"; exit 2 ;;
  esac
done
shift $((OPTIND - 1))
printf '%s\n' "$size" "$verbose" "$#" "$@" >arguments.txt
