-- Makes the bundled Lua behave like a distribution's. It is built for plain ISO C, so it has no
-- io.popen, does not decode exit codes, and does not search the system's module directories.
local open_pipe, close_pipe, close_on_exec = ...

local version = _VERSION:match("%d%.%d")
local open, execute, floor = io.open, os.execute, math.floor
local byte, format, gsub = string.byte, string.format, string.gsub

java = nil -- the binding's access to the JVM
os.setlocale("C") -- the JVM has adopted the environment's locale; slurmctld does not

local scripts = { "/usr/share/lua/" .. version, "/usr/lib64/lua/" .. version }
if version == "5.4" then
  scripts[#scripts + 1] = "/usr/share/lua/5.3" -- 5.4 stands in for 5.3
end
for _, directory in ipairs(scripts) do
  package.path = format("%s;%s/?.lua;%s/?/init.lua", package.path, directory, directory)
end
for _, lib in ipairs({ "lib/x86_64-linux-gnu", "lib/aarch64-linux-gnu", "lib64", "lib" }) do
  package.cpath = format("%s;/usr/%s/lua/%s/?.so", package.cpath, lib, version)
end

-- What Lua 5.4 returns for a wait status.
local function ending(status)
  if status % 128 ~= 0 then
    return nil, "signal", status % 128
  end
  return status == 0 or nil, "exit", floor(status / 256)
end

if version ~= "5.1" then
  function os.execute(command)
    local ok, how, status = execute(command)
    if how == "exit" then
      return ending(status)
    end
    return ok, how, status
  end
end

-- A pipe is an ordinary Lua file. Closing it also waits for its command.
local streams = setmetatable({}, { __mode = "k" })

local function hexadecimal(character)
  return format("%02x", byte(character))
end

function io.popen(command, mode)
  if type(command) ~= "string" then
    error("bad argument #1 to 'popen' (string expected, got " .. type(command) .. ")", 2)
  end
  mode = mode or "r"
  local stream, path = open_pipe((gsub(command, ".", hexadecimal)), mode)
  local file = stream and open(path, mode)
  if not file then
    if stream then
      close_pipe(stream)
    end
    return nil, command .. ": cannot be started"
  end
  if mode == "w" then
    close_on_exec() -- or later commands would keep this one's input open
  end
  streams[file] = stream
  return file
end

local function waiting(close)
  return close and function(...)
    local file = ...
    local stream = streams[file]
    if not stream then
      return close(...)
    end
    streams[file] = nil
    close(file)
    local status = close_pipe(stream)
    if version == "5.1" then
      return status ~= -1 or nil
    end
    return ending(status)
  end
end

local files = getmetatable(io.stdout)
io.close = waiting(io.close)
files.__index.close = waiting(files.__index.close)
files.__gc = waiting(files.__gc)
files.__close = waiting(files.__close)
