# shellcheck shell=bash
# Installs what the chat example needs into the user's cache: llama.cpp by micromamba, and OpenAI's client by npm.

# Both are pinned, so that a failure has one cause. The build for CPUs is a fraction of the size of that for CUDA.
chat_server='llama.cpp=9222=cpu*'
chat_client=openai@6.30.1

# install_chat FOLDER SERVER CLIENT
install_chat() { conda_create "$1" "$2" && npm install --prefix "$1" --ignore-scripts --no-audit --no-fund "$3"; }

# Prints the folder of the tools, or fails.
chat_tools() {
  command -v npm >/dev/null &&
    cached_tools chat "llama.cpp and OpenAI's client" llama-server install_chat "$chat_server" "$chat_client"
}
