# shellcheck shell=bash
# Installs what the chat example needs into the user's cache: llama.cpp by micromamba, and OpenAI's client by npm.

# Both are pinned, so that a failure has one cause. The build for CPUs is a fraction of the size of that for CUDA.
chat_server='llama.cpp=9222=cpu*'
chat_client=openai@6.30.1

# Prints the folder of the tools, or fails. The lock keeps two runs from installing at once.
chat_tools() (
  command -v micromamba >/dev/null && command -v npm >/dev/null || exit 1
  cache=${XDG_CACHE_HOME:-$HOME/.cache}/lepton-tests
  sum=$(sha256sum <<<"$chat_server $chat_client") && mkdir -p "$cache" || exit 1
  folder=$cache/chat-${sum:0:12}
  exec 9>"$folder.lock" && flock 9 || exit 1
  if [ ! -e "$folder/.installed" ]; then
    echo "Installing llama.cpp and OpenAI's client into $folder." >&2
    rm -rf "$folder"
    if ! {
      micromamba create -y -q -p "$folder" --override-channels -c conda-forge "$chat_server" &&
        npm install --prefix "$folder" --ignore-scripts --no-audit --no-fund "$chat_client"
    } >"$folder.log" 2>&1 </dev/null; then
      tail -n 3 "$folder.log" >&2
      exit 1
    fi
    mkdir "$folder/path" && ln -s ../bin/llama-server "$folder/path/" && : >"$folder/.installed" || exit 1
  fi
  echo "$folder"
)
